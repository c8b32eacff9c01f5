import { useTranslation } from "react-i18next";
import { PageLink } from "@/app/links";
import { DirectoryLink, ObjectLink } from "@/components/ObjectLink";
import { WithCode } from "@/components/WithCode";
import { useFormat } from "@/format/useFormat";
import classes from "./Breakdown.module.css";
import type { LargeObject } from "./data";
import { FreeButton } from "./FreeButton";

/** The objects that hold most of a row, with their owners. */
export function Largest({ objects }: { objects: readonly LargeObject[] }) {
  const { t } = useTranslation("breakdown");
  const format = useFormat();
  return (
    <div>
      <b>{t("largest")}</b>
      <ul className={classes.objects} aria-label={t("largest")}>
        {objects.map((object) => {
          const { resource, id, bytes, owner, message, fix } = object;
          const amount = bytes === null ? t("notMeasured") : format.bytes(bytes);
          return (
            <li key={`${resource} ${id}`}>
              <span className={classes.object}>
                <Name object={object} />
              </span>
              <span className={classes.amount}>{amount}</span>
              <span className={classes.about}>
                {owner && <span>{t("owner", { owner })}</span>}
                {message && (
                  <span>
                    <WithCode text={message} />
                  </span>
                )}
              </span>
              {fix && <FreeButton fix={fix} amount={amount} object={object} />}
            </li>
          );
        })}
      </ul>
    </div>
  );
}

function Name({ object: { resource, id, name } }: { object: LargeObject }) {
  if (resource === "prefix") return <span className="calamari-code">{name}</span>;
  if (resource === "pool")
    return (
      <PageLink page="pools" id={id} search={{ tab: "contents" }}>
        {name}
      </PageLink>
    );
  if (resource !== "fs_directory")
    return (
      <ObjectLink kind={resource} id={id}>
        {name}
      </ObjectLink>
    );
  const [filesystem = "", ...path] = id.split("/");
  return (
    <DirectoryLink filesystem={filesystem} path={`/${path.join("/")}`}>
      {name}
    </DirectoryLink>
  );
}
