import { Alert } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { keys } from "@/api/keys";
import { read } from "@/api/read";
import { SELDOM } from "@/api/status";
import { useCan } from "@/components/useCan";
import { Icon } from "@/icons";

/** The faults of Calamari itself. Each begins and ends with an event, after which they are read again. */
export function ServerProblems() {
  const can = useCan();
  const key = [...keys.events(), "list", "server-problems"];
  const query = useQuery({
    ...read("/api/v2/problem", { query: { topic: "server" }, key, every: SELDOM }),
    enabled: can("health", "read"),
  });
  return query.data?.data
    .filter((problem) => problem.is_present)
    .map(({ id, severity, title, details }) => (
      <Alert
        key={id}
        role="note"
        color={severity === "WARNING" ? "yellow" : "red"}
        variant="light"
        mb="sm"
        py="xs"
        icon={<Icon name="warning" />}
      >
        {[title, ...details].join(". ")}
      </Alert>
    ));
}
