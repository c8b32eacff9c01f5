// oidc-provider over HTTPS, with a login page that asks only for a name. It reads accounts.json
// of its working directory at each call, and rotates refresh tokens. It issues one only as the
// standard says: for the scope offline_access together with prompt=consent.
import { generateKeyPairSync } from "node:crypto";
import { readFileSync } from "node:fs";
import { createServer } from "node:https";
import { text } from "node:stream/consumers";
import Provider from "oidc-provider";

const { port, issuer, clients, certificate } = JSON.parse(readFileSync("settings.json"));
const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });

const provider = new Provider(issuer, {
  clients: clients.map((client) => ({ ...client, grant_types: ["authorization_code", "refresh_token"] })),
  jwks: { keys: [privateKey.export({ format: "jwk" })] },
  cookies: { keys: ["for tests"] },
  claims: { openid: ["sub"], profile: ["preferred_username"], email: ["email"], groups: ["groups"] },
  pkce: { required: () => true },
  rotateRefreshToken: true,
  // Its own pages load fonts from the internet.
  features: { devInteractions: { enabled: false } },
  renderError: (context, problem) => void (context.body = problem),
  findAccount(_, sub) {
    const claims = JSON.parse(readFileSync("accounts.json"))[sub];
    return claims ? { accountId: sub, claims: () => ({ sub, ...claims }) } : undefined;
  },
});
provider.on("grant.success", (context) => console.log("granted", context.oidc.params.grant_type));
provider.on("grant.error", (_, error) => console.log("refused", error.error_detail));

async function interact(request, response) {
  if (request.method === "GET") {
    response.setHeader("Content-Type", "text/html");
    response.end('<form method="post"><label>Account <input name="account"></label><button>Continue</button></form>');
    return;
  }
  const accountId = new URLSearchParams(await text(request)).get("account");
  const { params } = await provider.interactionDetails(request, response);
  const grant = new provider.Grant({ accountId, clientId: params.client_id });
  grant.addOIDCScope(params.scope);
  const result = { login: { accountId }, consent: { grantId: await grant.save() } };
  await provider.interactionFinished(request, response, accountId ? result : { error: "access_denied" });
}

const serve = provider.callback();
const pem = readFileSync(certificate);
createServer({ key: pem, cert: pem }, (request, response) =>
  (request.url.startsWith("/interaction/") ? interact : serve)(request, response),
).listen(port, "127.0.0.1");
