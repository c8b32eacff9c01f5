import { Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { queries } from "@/api/queries";
import { PageLink } from "@/app/links";
import { Card } from "@/components/Card";
import { LOOK } from "@/components/eventLook";
import { StateMark } from "@/components/StateMark";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import { withoutStarts } from "./data";
import classes from "./Overview.module.css";

const SHOWN = 10;

export function EventsCard({ fsid }: { fsid: string }) {
  const { t } = useTranslation("overview");
  const format = useFormat();
  const query = useQuery(queries.events(fsid));
  const now = useNow();
  return (
    <Card
      title={t("events.title")}
      query={query}
      lines={8}
      actions={<PageLink page="events">{t("events.all")}</PageLink>}
    >
      {({ results }) =>
        results.length === 0 ? (
          <Text className="calamari-quiet">{t("events.empty")}</Text>
        ) : (
          // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex
          <div className={classes.scroll} tabIndex={0} role="group" aria-label={t("events.title")}>
            <ol className={classes.list} aria-live="off">
              {withoutStarts(results)
                .slice(0, SHOWN)
                .map((event) => (
                  <li key={event.id} className={classes.event} data-testid="event">
                    <StateMark {...LOOK[event.severity]}>
                      <span className="calamari-hidden">{t(`events.severity.${event.severity}`)}</span>
                    </StateMark>
                    <Text size="sm">{event.message}</Text>
                    <time
                      className={classes.time}
                      dateTime={event.when ?? undefined}
                      title={event.when ? format.full(event.when) : undefined}
                    >
                      {event.when && format.age(event.when, now)}
                    </time>
                  </li>
                ))}
            </ol>
          </div>
        )
      }
    </Card>
  );
}
