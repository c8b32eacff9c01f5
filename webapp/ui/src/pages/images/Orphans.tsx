import { Alert, Button, Checkbox, CloseButton, FileButton, Group } from "@mantine/core";
import { useMutation } from "@tanstack/react-query";
import { type FormEvent, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { ApiProblem } from "@/api/problem";
import { Card } from "@/components/Card";
import { CodeBlock } from "@/components/CodeBlock";
import { Hint } from "@/components/Hint";
import { problemText } from "@/components/problemText";
import { Store, useStore } from "@/store";
import type { Context } from "./data";
import classes from "./Images.module.css";
import { OrphanReport, summaryOf } from "./OrphanReport";
import { MAX_PACKED, MAX_TEXT, type Report, searchOrphans, TooLarge } from "./orphanSearch";

const COMMANDS = {
  Kubernetes: "kubectl get pv,volumesnapshotcontent -o json",
  OpenStack: "openstack volume list --all-projects -f json",
  Proxmox: "pvesh get /cluster/resources --type vm --output-format json",
};

/** It outlasts the tab, so that the operator can look at one candidate after the other. */
const lastSearch = new Store<{ fsid: string; time: string; report: Report } | null>(null);

/** Lists of two installations may have the same name. */
const keyOf = ({ name, size, lastModified }: File) => `${size} ${lastModified} ${name}`;

export function Orphans({ context }: { context: Context }) {
  const { t, fsid, format } = context;
  const [files, setFiles] = useState<File[]>([]);
  const [complete, setComplete] = useState(false);
  const last = useStore(lastSearch);
  const found = last?.fsid === fsid ? last : null;
  const search = useMutation({
    mutationFn: () => searchOrphans(fsid, files, complete),
    onMutate: () => lastSearch.set(null),
    onSuccess: (report) => lastSearch.set({ fsid, time: new Date().toISOString(), report }),
  });

  function submit(event: FormEvent) {
    event.preventDefault();
    search.mutate();
  }

  return (
    <>
      <Card title={t("orphans.title")}>
        <p className={`calamari-quiet ${classes.text}`}>{t("orphans.text")}</p>
        <form className="calamari-stack" onSubmit={submit}>
          <div className={classes.commands}>
            {Object.entries(COMMANDS).map(([platform, command]) => (
              <div key={platform}>
                <Hint>{platform}</Hint>
                <CodeBlock text={command} label={t("orphans.command", { platform })} wrap />
              </div>
            ))}
          </div>
          <FileChoice context={context} files={files} onChange={setFiles} />
          <Checkbox
            label={t("orphans.complete")}
            description={t("orphans.completeHelp")}
            checked={complete}
            onChange={(event) => setComplete(event.currentTarget.checked)}
          />
          {search.error && <Failure context={context} error={search.error} />}
          <Group gap="sm">
            <Button type="submit" size="xs" disabled={files.length === 0} loading={search.isPending}>
              {t("orphans.compare")}
            </Button>
            <span role="status">{found && summaryOf(context, found.report)}</span>
            {found && <Hint>{t("orphans.comparedAt", { time: format.full(found.time) })}</Hint>}
          </Group>
        </form>
      </Card>
      {found && <OrphanReport context={context} report={found.report} />}
    </>
  );
}

interface ChoiceProps {
  context: Context;
  files: File[];
  onChange: (files: File[]) => void;
}

/** Each choice adds to the files, because they may be in several folders. */
function FileChoice({ context: { t, format }, files, onChange }: ChoiceProps) {
  const reset = useRef<() => void>(null);

  function add(more: File[]) {
    onChange([...new Map([...files, ...more].map((file) => [keyOf(file), file])).values()]);
    // Otherwise a file that was left out could not be chosen again.
    reset.current?.();
  }

  return (
    <div>
      <Group gap="sm">
        <FileButton multiple resetRef={reset} onChange={add}>
          {({ onClick }) => (
            <Button size="xs" variant="default" onClick={onClick}>
              {t("orphans.choose")}
            </Button>
          )}
        </FileButton>
        <Hint>{t("orphans.formats")}</Hint>
      </Group>
      {files.length > 0 && (
        <ul className={`calamari-plain ${classes.files}`} aria-label={t("orphans.chosen")}>
          {files.map((file) => (
            <li key={keyOf(file)}>
              <span className="calamari-break">{file.name}</span>
              <span className="calamari-quiet">{format.bytes(file.size)}</span>
              <CloseButton
                aria-label={t("orphans.leaveOut", { name: file.name })}
                onClick={() => onChange(files.filter((other) => other !== file))}
              />
            </li>
          ))}
        </ul>
      )}
    </div>
  );
}

function Failure({ context: { t, format }, error }: { context: Context; error: Error }) {
  const { t: common } = useTranslation();
  const problem = error instanceof ApiProblem ? error : null;
  let text = problem?.code === "list_unreadable" ? problem.detail : problemText(error, common);
  if (error instanceof TooLarge || problem?.status === 413) {
    text = t("orphans.tooLarge", { text: format.bytes(MAX_TEXT), packed: format.bytes(MAX_PACKED) });
  }
  return (
    <Alert color="red" variant="light" role="alert" className="calamari-break">
      {text}
    </Alert>
  );
}
