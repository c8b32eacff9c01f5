import { Button, Center, Paper, Stack, Text, TextInput, Title } from "@mantine/core";
import { type FormEvent, useEffect, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { PREFIX } from "@/base";
import { chooseLanguage, type Language, LANGUAGES } from "@/i18n";
import logo from "@/icon.svg";
import classes from "./LoginPage.module.css";
import { type LoginResult, nextPage, provider, refusal, signIn } from "./session";

export function LoginPage() {
  const { t, i18n } = useTranslation("login");
  const [busy, setBusy] = useState(false);
  const [missing, setMissing] = useState<ReadonlySet<string>>(new Set());
  const { search, origin } = window.location;
  const [result, setResult] = useState(() => refusal(new URLSearchParams(search).get("refused")));
  const [oidc, setOidc] = useState<{ label: string }>();
  const password = useRef<HTMLInputElement>(null);
  const username = useRef<HTMLInputElement>(null);
  const expired = new URLSearchParams(search).has("expired");

  useEffect(() => {
    void provider().then(setOidc);
  }, []);

  useEffect(() => {
    document.title = t("title");
    username.current?.focus();
  }, [t]);

  async function submit(event: FormEvent<HTMLFormElement>) {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    const name = String(form.get("username"));
    const secret = String(form.get("password"));
    const empty = new Set([...(name ? [] : ["username"]), ...(secret ? [] : ["password"])]);
    setMissing(empty);
    setResult(null);
    if (empty.size > 0) {
      (empty.has("username") ? username : password).current?.focus();
      return;
    }
    setBusy(true);
    const outcome = await signIn(name, secret);
    if (outcome === "ok") {
      window.location.replace(nextPage(search, origin));
      return;
    }
    setBusy(false);
    setResult(outcome);
    password.current?.select();
  }

  function message(outcome: LoginResult): string {
    switch (outcome) {
      case "ok":
        return "";
      case "wrong":
        return t("wrong");
      case "locked":
        return t("locked");
      case "unreachable":
        return t("unreachable");
      default:
        return "refused" in outcome ? t(`refused.${outcome.refused}`) : t("failed", { detail: outcome.detail });
    }
  }

  return (
    <Center component="main" mih="100dvh" p="md">
      <Stack w="100%" maw={380} gap="lg">
        <Stack gap={4} align="center">
          <img src={logo} alt="" width={56} height={56} />
          <Title order={1} size="h2">
            {t("title")}
          </Title>
          <Text className="calamari-quiet">{t("tagline")}</Text>
        </Stack>
        <Paper withBorder shadow="sm" p="lg" component="form" onSubmit={submit} noValidate>
          <Stack>
            {result && (
              <p role="alert" className={classes.problem}>
                {message(result)}
              </p>
            )}
            {expired && !result && <Text size="sm">{t("expired")}</Text>}
            <TextInput
              ref={username}
              label={t("username")}
              name="username"
              autoComplete="username"
              autoCapitalize="none"
              spellCheck={false}
              error={missing.has("username") && t("required")}
              required
              withAsterisk={false}
            />
            <TextInput
              ref={password}
              type="password"
              label={t("password")}
              name="password"
              autoComplete="current-password"
              error={missing.has("password") && t("required")}
              required
              withAsterisk={false}
            />
            <Button type="submit" loading={busy} fullWidth>
              {t("submit")}
            </Button>
            {/* A link: the Content-Security-Policy lets no form lead to another site. */}
            {oidc && (
              <Button
                component="a"
                href={`${PREFIX}/sso/login?${new URLSearchParams({ next: nextPage(search, origin) })}`}
                variant="default"
                fullWidth
              >
                {oidc.label ? t("withProvider", { name: oidc.label }) : t("withSso")}
              </Button>
            )}
          </Stack>
        </Paper>
        <select
          className={classes.language}
          aria-label={t("language")}
          value={i18n.language}
          onChange={(event) => void chooseLanguage(event.currentTarget.value as Language)}
        >
          {Object.entries(LANGUAGES).map(([language, name]) => (
            <option key={language} value={language} lang={language}>
              {name}
            </option>
          ))}
        </select>
      </Stack>
    </Center>
  );
}
