import "i18next";
import type admin from "./en/admin.json";
import type api from "./en/api.json";
import type cephx from "./en/cephx.json";
import type clusters from "./en/clusters.json";
import type common from "./en/common.json";
import type configuration from "./en/configuration.json";
import type connections from "./en/connections.json";
import type crush from "./en/crush.json";
import type declared from "./en/declared.json";
import type devices from "./en/devices.json";
import type doctor from "./en/doctor.json";
import type events from "./en/events.json";

import type graph from "./en/graph.json";
import type graphs from "./en/graphs.json";
import type health from "./en/health.json";
import type healthAdvice from "./zh-CN/healthAdvice.json";
import type healthCodes from "./zh-CN/healthCodes.json";
import type hosts from "./en/hosts.json";
import type images from "./en/images.json";
import type impact from "./en/impact.json";
import type login from "./en/login.json";
import type filesystems from "./en/filesystems.json";
import type subvolumes from "./en/subvolumes.json";
import type nfs from "./en/nfs.json";
import type buckets from "./en/buckets.json";
import type s3users from "./en/s3users.json";
import type load from "./en/load.json";
import type maps from "./en/maps.json";
import type movement from "./en/movement.json";
import type orchestrator from "./en/orchestrator.json";
import type osds from "./en/osds.json";
import type overview from "./en/overview.json";
import type incidents from "./en/incidents.json";
import type past from "./en/past.json";
import type pgs from "./en/pgs.json";
import type pools from "./en/pools.json";
import type requests from "./en/requests.json";
import type usedBy from "./en/usedBy.json";
import type work from "./en/work.json";

// A key that is not in the English catalogue does not compile.
declare module "i18next" {
  interface CustomTypeOptions {
    defaultNS: "common";
    resources: {
      admin: typeof admin;
      api: typeof api;
      cephx: typeof cephx;
      clusters: typeof clusters;
      common: typeof common;
      configuration: typeof configuration;
      connections: typeof connections;
      crush: typeof crush;
      declared: typeof declared;
      devices: typeof devices;
      doctor: typeof doctor;
      events: typeof events;
      graph: typeof graph;
      graphs: typeof graphs;
      health: typeof health;
      healthAdvice: typeof healthAdvice;
      healthCodes: typeof healthCodes;
      hosts: typeof hosts;
      images: typeof images;
      impact: typeof impact;
      login: typeof login;
      filesystems: typeof filesystems;
      subvolumes: typeof subvolumes;
      nfs: typeof nfs;
      buckets: typeof buckets;
      s3users: typeof s3users;
      load: typeof load;
      maps: typeof maps;
      movement: typeof movement;
      orchestrator: typeof orchestrator;
      osds: typeof osds;
      overview: typeof overview;
      incidents: typeof incidents;
      past: typeof past;
      pgs: typeof pgs;
      pools: typeof pools;
      requests: typeof requests;
      usedBy: typeof usedBy;
      work: typeof work;
    };
  }
}
