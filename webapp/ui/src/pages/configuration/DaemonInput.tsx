import { TextInput } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useId, useMemo, useState } from "react";
import { useTranslation } from "react-i18next";
import { queries } from "@/api/queries";

const NAME = /^[a-z]{3,6}\.[A-Za-z0-9_.-]{1,128}$/;
const MOST = 500;

/** Selects the daemon whose configuration is shown, as soon as the name is valid. */
export function DaemonInput({
  fsid,
  daemon,
  onDaemon,
}: {
  fsid: string;
  daemon: string;
  onDaemon: (name: string) => void;
}) {
  const { t } = useTranslation("configuration");
  const id = useId();
  const [typed, setTyped] = useState(daemon);
  const servers = useQuery(queries.servers(fsid)).data?.data;
  const known = useMemo(
    () =>
      (servers ?? [])
        .flatMap(({ services }) => services.filter((one) => one.fsid === fsid).map((one) => `${one.type}.${one.id}`))
        .toSorted(new Intl.Collator("en", { numeric: true }).compare),
    [servers, fsid],
  );
  const ask = (name: string) => {
    if (NAME.test(name) && name !== daemon) onDaemon(name);
  };
  return (
    <>
      <TextInput
        size="xs"
        w="9rem"
        aria-label={t("option.daemon")}
        list={id}
        value={typed}
        spellCheck={false}
        onChange={(event) => {
          const name = event.currentTarget.value.trim();
          setTyped(name);
          if (known.includes(name)) ask(name);
        }}
        onBlur={() => ask(typed)}
        onKeyDown={(event) => {
          if (event.key === "Enter") ask(typed);
        }}
      />
      <datalist id={id}>
        {known.slice(0, MOST).map((name) => (
          <option key={name} value={name} />
        ))}
      </datalist>
    </>
  );
}
