import { searchOf } from "@/s3/search";

export const findObjects = searchOf("bucket", "owner");
