import { Button, type ButtonProps, Group } from "@mantine/core";
import type { ReactNode } from "react";
import { Icon, type IconName } from "@/icons";
import type { RowAction } from "./RowMenu";

interface Props extends Pick<ButtonProps, "disabled" | "loading"> {
  icon?: IconName;
  run: RowAction["run"];
  children: ReactNode;
}

function props({ icon, run, ...rest }: Props) {
  const onClick = (event: { currentTarget: HTMLElement }) => run(event.currentTarget);
  return { leftSection: icon && <Icon name={icon} size={14} />, onClick, ...rest };
}

/** A small button in the head of a card, or in a row. */
export function CardButton(given: Props) {
  return <Button size="compact-sm" variant="default" {...props(given)} />;
}

/** A button beside a page's title, or in a toolbar. */
export function PageButton(given: Props) {
  return <Button size="xs" variant="default" {...props(given)} />;
}

/** The button beside a page's title that creates an object. */
export function NewButton(given: Omit<Props, "icon">) {
  return <Button size="xs" {...props({ ...given, icon: "plus" })} />;
}

/** An object's actions, beside the title of its page. */
export function ActionButtons({ actions, children }: { actions: RowAction[]; children?: ReactNode }) {
  return (
    <Group gap="xs">
      {actions.map(({ key, label, icon, run }) => (
        <PageButton key={key} icon={icon} run={run}>
          {label}
        </PageButton>
      ))}
      {children}
    </Group>
  );
}
