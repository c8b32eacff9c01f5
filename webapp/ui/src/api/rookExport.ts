/** As `is_rook_export` in the API. */
const ROOK_EXPORT = /(ROOK_EXTERNAL|CSI|RGW_ADMIN_OPS)_[A-Z_]{1,40}=|"(rook-ceph-mon-endpoints|userKey)"/;

/** Tells whether a value is Rook's export for an external cluster, which has the monitors and several keys. */
export function isRookExport(value: unknown): boolean {
  return typeof value === "string" && ROOK_EXPORT.test(value);
}
