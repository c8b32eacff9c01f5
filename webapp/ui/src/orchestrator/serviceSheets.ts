import type { TFunction } from "i18next";
import type { Action } from "@/api/action";
import { applicable, editAction, removeAction, type RowAction } from "@/components/RowMenu";
import { type Focus, openForm, openSheet } from "@/components/sheets";
import type { Can } from "@/components/useCan";
import { removeService, rollService, type Spec, applyService } from "./actions";
import type { ServiceRow } from "./data";
import { dryRun } from "./plans";
import { type Choices, serviceFields } from "./serviceFields";
import { fitsForm, type Members, specOf, valuesOf } from "./specs";
import { offers } from "./useOrchestrated";

/** Without these there is no cluster. */
const ALWAYS = ["mon", "mgr"];
const NEW = {
  service_type: "mds",
  service_id: "",
  where: "any",
  label: "",
  hosts: "",
  host_pattern: "",
  count: "",
  disks: "all",
  rotational: "",
  db: "",
};

export function serviceSheets(
  fsid: string,
  choices: Choices,
  t: TFunction<"orchestrator">,
  can: Can,
  foreign: boolean,
) {
  const headlineOf = (service: string) => t("service.headline", { service });
  /** The daemons to deploy and remove, updated whenever the spec changes. */
  const preview = (isNew: boolean) => (actions: readonly Action[], signal: AbortSignal) =>
    dryRun(
      fsid,
      { specs: actions.map(({ body }) => (body as { spec: Spec }).spec) },
      signal,
      isNew ? choices.taken : undefined,
    );

  const form = (service: ServiceRow | undefined, returnTo: Focus) => {
    const fixed = service && {
      service_type: service.type,
      ...(service.service_id ? { service_id: service.service_id } : {}),
    };
    openForm({
      title: service ? t("service.edit.title", { service: service.id }) : t("service.add.title"),
      text: t("service.text"),
      button: t(service ? "service.edit.button" : "service.add.button"),
      fields: serviceFields(choices, t, service?.type),
      initial: service ? valuesOf(service.spec as Members) : NEW,
      edits: service !== undefined,
      action: (parsed) => applyService(fsid, specOf({ ...parsed, ...fixed }), service?.id),
      headline: (parsed) => headlineOf(service?.id ?? nameOf(specOf(parsed))),
      dryRun: preview(!service),
      desiredState: true,
      returnTo,
    });
  };

  const text = (service: ServiceRow | undefined, returnTo: Focus) => {
    openForm({
      title: service ? t("service.edit.title", { service: service.id }) : t("service.add.title"),
      text: t("service.asTextHelp"),
      button: t(service ? "service.edit.button" : "service.add.button"),
      fields: [{ name: "spec", label: t("service.spec"), kind: "code", required: true, placeholder: EXAMPLE }],
      initial: { spec: service?.text ?? "" },
      edits: service !== undefined,
      action: ({ spec }) => applyService(fsid, String(spec), service?.id),
      headline: () => headlineOf(service?.id ?? t("service.some")),
      dryRun: preview(!service),
      desiredState: true,
      returnTo,
    });
  };

  const remove = (service: ServiceRow, returnTo: Focus) => {
    const isOsds = service.type === "osd";
    const deletesTargets = foreign && service.type === "iscsi";
    const consequence = deletesTargets ? "service.remove.iscsi" : "service.remove.text";
    openSheet({
      actions: [removeService(fsid, service.id)],
      title: t("service.remove.title", { service: service.id }),
      text: t(isOsds ? "service.remove.osds" : consequence, {
        daemons: service.daemons.join(", ") || t("host.noDaemons"),
      }),
      button: t("service.remove.button"),
      headline: t("service.remove.headline", { service: service.id }),
      desiredState: true,
      danger: !isOsds,
      typed: isOsds ? undefined : service.id,
      always: service.running > 0 || deletesTargets,
      returnTo,
    });
  };

  const edit = (service: ServiceRow, returnTo: Focus) => {
    const fields = serviceFields(choices, t, service.type);
    const fixed = { service_type: service.type, service_id: service.service_id ?? "" };
    // The form would drop whatever it cannot express.
    (fitsForm(service.spec as Members, fields, fixed) ? form : text)(service, returnTo);
  };

  const actionsOf = (service: ServiceRow): RowAction[] => {
    const mayEdit = can("orchestrator", "update") && offers(service, "replace");
    const mayRemove =
      can("orchestrator", "delete") &&
      offers(service, "delete") &&
      !ALWAYS.includes(service.id) &&
      service.status !== "leaving";
    return applicable([
      editAction(t("service.edit.action"), (from) => edit(service, from), { when: mayEdit }),
      {
        key: "text",
        label: t("service.asText"),
        icon: "configuration",
        when: mayEdit,
        run: (from) => text(service, from),
      },
      removeAction(t("service.remove.button"), (from) => remove(service, from), { when: mayRemove }),
    ]);
  };

  return {
    add: (from: Focus) => form(undefined, from),
    addText: (from: Focus) => text(undefined, from),
    edit,
    actionsOf,
  };
}

/** The restart and the redeployment of all of a service's daemons. The server checks each one when its turn comes. */
export function rollActions(fsid: string, service: ServiceRow, t: TFunction<"orchestrator">): RowAction[] {
  const values = { service: service.id, daemons: service.daemons.join(", ") };
  return (["restart", "redeploy"] as const)
    .filter((verb) => offers(service, verb))
    .map((verb) => ({
      key: verb,
      label: t(`daemon.${verb}.action`),
      icon: verb === "restart" ? "recovery" : undefined,
      run: (returnTo) =>
        openSheet({
          actions: [rollService(fsid, service.id, verb)],
          title: t(`service.${verb}.title`, values),
          text: t("service.rollText", values),
          button: t(`daemon.${verb}.action`),
          headline: t(`service.${verb}.headline`, values),
          desiredState: true,
          returnTo,
        }),
    }));
}

function nameOf({ service_type: type, service_id: id }: Members): string {
  return [type, id].filter(Boolean).join(".");
}

const EXAMPLE = `service_type: osd
service_id: fast
placement:
  label: fast
data_devices:
  rotational: false`;
