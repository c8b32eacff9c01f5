import { Text } from "@mantine/core";
import type { TFunction } from "i18next";
import { useTranslation } from "react-i18next";
import type { ExportRow } from "./data";

type T = TFunction<"nfs">;

export function ruleTexts({ rules }: ExportRow, t: T): string[] {
  return rules.map(({ clients, access, squash }, at) => {
    const who = clients.includes("*")
      ? t(at > 0 ? "clients.others" : "clients.everybody")
      : clients.join(", ") || t("clients.nobody");
    return t(`rules.${access}`, { who, squash: t(`squash.${squash}`) });
  });
}

export function securityText({ security }: ExportRow, t: T): string {
  const kerberos = security.filter((type) => type.startsWith("krb5")).length;
  return t(kerberos === 0 ? "security.none" : kerberos < security.length ? "security.optional" : "security.required", {
    types: security.join(", "),
  });
}

/** Who may do what now, as Ceph has it. `note` follows. */
export function Rules({ row, note }: { row: ExportRow; note?: string }) {
  const { t } = useTranslation("nfs");
  return (
    <Text component="div" size="sm" style={{ overflowWrap: "anywhere" }}>
      {t("rules.title")}
      <ol>
        {ruleTexts(row, t).map((text, at) => (
          <li key={at}>{text}</li>
        ))}
      </ol>
      {row.security.length > 0 && <p>{securityText(row, t)}</p>}
      {row.behind_proxy && <p>{t("rules.proxy")}</p>}
      {note && <p>{note}</p>}
    </Text>
  );
}
