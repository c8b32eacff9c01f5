import type { ReactNode } from "react";
import { PageLink } from "@/app/links";
import { pagePath } from "@/app/pages";
import { useReadablePages } from "@/app/useReadablePages";

const ADDRESS = /^(?:cluster\/([^/]+)\/)?([^/?]+)(?:\/([^?]+))?(?:\?(.*))?$/;

interface Props {
  /** As the API gives it, such as `cluster/<fsid>/health/OSD_DOWN`. */
  address: string;
  className?: string;
  children: ReactNode;
}

/** A link to the page that a problem names. It is plain text if the role may not read that page. */
export function AddressLink({ address, className, children }: Props) {
  const [, fsid, path, id, query] = ADDRESS.exec(address) ?? [];
  const page = useReadablePages().find((one) => pagePath(one) === path);
  if (!page) return children;
  const search = Object.fromEntries(new URLSearchParams(query));
  return (
    <PageLink page={page.name} fsid={fsid} id={id} search={search} className={className}>
      {children}
    </PageLink>
  );
}
