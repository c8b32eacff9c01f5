import { PageLink } from "@/app/links";

const PAGE = { rbd_image: "images", subvolume: "subvolumes", bucket: "buckets", s3_user: "s3users" } as const;

/** The id of an object of the resource `kind`, as a link if it has a page. */
export function StorageLink({ kind, id }: { kind: string; id: string }) {
  if (!(kind in PAGE)) return id;
  return (
    <PageLink page={PAGE[kind as keyof typeof PAGE]} id={id}>
      {id}
    </PageLink>
  );
}
