import { Text, type TextProps } from "@mantine/core";
import type { ReactNode } from "react";

/** A small, dimmed sentence that explains what is beside it. */
export function Hint(props: TextProps & { role?: "status"; children: ReactNode }) {
  return <Text size="sm" className="calamari-quiet" {...props} />;
}
