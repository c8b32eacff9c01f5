"""What survives a restart."""

from __future__ import annotations

from django.db import models

from .encryption import JsonTextWithSecrets, JsonWithSecrets


class UserRequestRecord(models.Model):
    """The journal of a UserRequest. `cthulhu.requests.user_request` is the only writer."""

    id = models.CharField(max_length=36, primary_key=True)
    fsid = models.CharField(max_length=36, null=True)
    kind = models.CharField(max_length=64)
    headline = models.TextField()
    state = models.CharField(max_length=16)
    call = models.JSONField(null=True)
    """The API call that submitted it, without secrets (`requests.caller.RequestCall`)."""
    params = JsonWithSecrets()
    """The Plan: all that is needed to resume after a restart."""
    progress = models.JSONField(default=dict)
    """Step, results so far, and the map versions that it waits for."""
    jid = models.CharField(max_length=20, null=True)
    minion_id = models.CharField(max_length=255, null=True)
    attempt = models.IntegerField(default=0)
    status = models.TextField(default="")
    error_code = models.CharField(max_length=64, default="")
    error_message = models.TextField(default="")
    user = models.CharField(max_length=150, default="")
    remote = models.CharField(max_length=64, default="")
    idempotency_key = models.CharField(max_length=255, null=True)
    fingerprint = models.CharField(max_length=64, default="")
    """Digest of verb, path and body: the same Idempotency-Key with another body is an error."""
    requested_at = models.DateTimeField(db_index=True)
    submitted_at = models.DateTimeField(null=True)
    completed_at = models.DateTimeField(null=True)

    class Meta:
        db_table = "cthulhu_user_request"
        indexes = [
            models.Index(fields=["fsid", "requested_at"], name="request_by_cluster"),
            models.Index(fields=["state", "requested_at"], name="request_by_state"),
            models.Index(fields=["fsid", "state", "requested_at"], name="request_by_cluster_state"),
            models.Index(fields=["completed_at"], name="request_by_end"),
        ]
        constraints = [
            models.UniqueConstraint(
                fields=["user", "idempotency_key"], name="one_request_per_idempotency_key"
            )
        ]


class EventRecord(models.Model):
    """Something that happened. Severities: 1 CRITICAL, 2 ERROR, 3 WARNING, 4 RECOVERY, 5 INFO."""

    when = models.DateTimeField(db_index=True)
    severity = models.IntegerField()
    message = models.TextField()
    fsid = models.CharField(max_length=36, null=True)
    fqdn = models.CharField(max_length=255, null=True)
    service_type = models.CharField(max_length=16, null=True)
    service_id = models.CharField(max_length=255, null=True)
    ends = models.IntegerField(null=True)
    """See `events.NewEvent`, also for `matter`."""
    matter = models.TextField(null=True)

    class Meta:
        db_table = "cthulhu_event"
        # Each ends with the time, so that a page needs no sorting
        indexes = [
            models.Index(fields=["fsid", "when"], name="event_by_cluster"),
            models.Index(fields=["severity", "when"], name="event_by_severity"),
            models.Index(
                fields=["fqdn", "when"],
                name="event_by_host",
                condition=models.Q(fqdn__isnull=False),
            ),
            models.Index(
                fields=["fsid", "service_type", "service_id", "when"],
                name="event_by_daemon",
                condition=models.Q(service_id__isnull=False),
            ),
        ]


class RowCountRecord(models.Model):
    """How many rows of a large table have these values, up to an id (`row_counts`)."""

    table = models.CharField(max_length=64)
    last_id = models.BigIntegerField()
    rows = models.BigIntegerField()
    fsid = models.CharField(max_length=36, null=True)
    severity = models.IntegerField(null=True)
    status = models.IntegerField(null=True)
    """These three are named as the columns of the counted tables, so that one condition fits both."""

    class Meta:
        db_table = "cthulhu_row_count"


class ServerRecord(models.Model):
    """The last known state of a server (one host)."""

    fqdn = models.CharField(max_length=255, primary_key=True)
    hostname = models.CharField(max_length=255)
    managed = models.BooleanField()
    last_contact = models.DateTimeField(null=True)
    boot_time = models.DateTimeField(null=True)
    ceph_version = models.CharField(max_length=255, null=True)
    details = models.JSONField(default=dict)
    """Services, agent state and problems, as ServerMonitor keeps them."""

    class Meta:
        db_table = "cthulhu_server"


class ClusterRecord(models.Model):
    fsid = models.CharField(max_length=36, primary_key=True)
    name = models.CharField(max_length=255)
    update_time = models.DateTimeField()

    class Meta:
        db_table = "cthulhu_cluster"


class ClusterLabelsRecord(models.Model):
    """They outlast a cluster that is forgotten, so that its events are routed when it is back."""

    fsid = models.CharField(max_length=36, primary_key=True)
    labels = models.JSONField()

    class Meta:
        db_table = "cthulhu_cluster_labels"


class SyncObjectRecord(models.Model):
    """One version of a cluster map, as zlib-compressed JSON."""

    fsid = models.CharField(max_length=36)
    sync_type = models.CharField(max_length=32)
    version = models.CharField(max_length=64)
    when = models.DateTimeField()
    data = models.BinaryField()

    class Meta:
        db_table = "cthulhu_sync_object"
        indexes = [models.Index(fields=["fsid", "sync_type", "when"])]


class HealthCheckRecord(models.Model):
    """One occurrence of a health check, from raised to cleared."""

    fsid = models.CharField(max_length=36)
    code = models.CharField(max_length=64)
    severity = models.CharField(max_length=16)
    message = models.TextField()
    """Its worst summary."""
    count = models.BigIntegerField(default=0)
    """The number of affected objects that Ceph gave with that summary."""
    since = models.DateTimeField()
    until = models.DateTimeField(null=True)

    class Meta:
        db_table = "cthulhu_health_check"
        indexes = [
            models.Index(fields=["fsid", "since"], name="cthulhu_health_since"),
            models.Index(fields=["fsid", "until"], name="cthulhu_health_until"),
            models.Index(fields=["fsid", "code", "since"], name="health_by_code"),
            models.Index(fields=["fsid", "severity", "since"], name="health_by_severity"),
            models.Index(fields=["until"], name="health_by_end"),
            models.Index(
                fields=["fsid", "since"],
                name="health_active",
                condition=models.Q(until__isnull=True),
            ),
        ]


class HealthMuteRecord(models.Model):
    """Who muted a health check and why, which Ceph does not record."""

    fsid = models.CharField(max_length=36)
    code = models.CharField(max_length=64)
    user = models.CharField(max_length=150)
    reason = models.TextField()
    since = models.DateTimeField()

    class Meta:
        db_table = "cthulhu_health_mute"
        constraints = [
            models.UniqueConstraint(fields=["fsid", "code"], name="one_note_per_muted_check")
        ]


class NotificationTargetRecord(models.Model):
    """A notification target and its delivery state (`notifications.worker`)."""

    name = models.CharField(max_length=100, unique=True)
    kind = models.CharField(max_length=16)
    enabled = models.BooleanField()
    severity = models.IntegerField()
    lasting = models.IntegerField(default=0)
    clusters = models.JSONField()
    labels = models.JSONField(default=dict)
    settings = models.JSONField()
    secrets = JsonWithSecrets()
    """Never included in a reply."""
    series = models.CharField(max_length=32)
    """The prefix of its message ids."""
    told_until = models.BigIntegerField()
    sending_until = models.BigIntegerField(null=True)
    last_sent = models.DateTimeField(null=True)
    failing_since = models.DateTimeField(null=True)
    attempts = models.IntegerField(default=0)
    next_attempt = models.DateTimeField(null=True)
    error = models.TextField(default="")
    problems = models.JSONField(default=list)
    """The open problems that it was told of (`notifications.news.Told`)."""
    next_report = models.CharField(max_length=7, default="")

    class Meta:
        db_table = "cthulhu_notification_target"


class ConnectionRecord(models.Model):
    """The addresses and key of a cluster that the server reaches itself (`connections.keeper`)."""

    fsid = models.CharField(max_length=36, primary_key=True)
    name = models.CharField(max_length=100)
    mon_host = models.TextField()
    user = models.CharField(max_length=255)
    secrets = JsonWithSecrets()
    """Never included in a reply."""
    findings = models.JSONField()
    checked_at = models.DateTimeField()

    class Meta:
        db_table = "cthulhu_connection"


class AlertRuleRecord(models.Model):
    """A threshold on a measure of the metrics (`alerts.watch`)."""

    name = models.CharField(max_length=100, unique=True)
    scope = models.CharField(max_length=16)
    measure = models.CharField(max_length=32)
    condition = models.CharField(max_length=8)
    threshold = models.FloatField()
    lasting = models.IntegerField()
    severity = models.IntegerField()
    fsid = models.CharField(max_length=36, null=True)
    enabled = models.BooleanField()

    class Meta:
        db_table = "cthulhu_alert_rule"


class AlertRecord(models.Model):
    """A firing alert, stored so that a restart neither repeats it nor fails to end it."""

    rule = models.BigIntegerField()
    fsid = models.CharField(max_length=36)
    object = models.TextField()
    since = models.DateTimeField()
    value = models.FloatField()
    seen = models.DateTimeField()

    class Meta:
        db_table = "cthulhu_alert"
        constraints = [
            models.UniqueConstraint(fields=["rule", "fsid", "object"], name="one_alert_per_object")
        ]


class AlertMuteRecord(models.Model):
    """The mute of one alert or of a whole rule (`alerts.mutes`)."""

    rule = models.BigIntegerField()
    fsid = models.CharField(max_length=36)
    object = models.TextField()
    """As in AlertRecord; both empty for all alerts of the rule."""
    until = models.DateTimeField(null=True)
    user = models.CharField(max_length=150)
    reason = models.TextField()
    since = models.DateTimeField()

    class Meta:
        db_table = "cthulhu_alert_mute"
        constraints = [
            models.UniqueConstraint(
                fields=["rule", "fsid", "object"], name="one_mute_per_rule_or_alert"
            )
        ]


class WantedHostRecord(models.Model):
    """The desired state of a managed host."""

    name = models.CharField(max_length=255, primary_key=True)
    """The host name, which is also the name of its CRUSH bucket."""
    fqdn = models.CharField(max_length=255)
    minion_id = models.CharField(max_length=255)
    addr = models.CharField(max_length=64)
    labels = models.JSONField()
    location = models.JSONField()
    clusters = models.JSONField()
    maintenance = models.BooleanField()
    stopped = models.JSONField()
    leaving = models.BooleanField()
    kept_empty = models.JSONField()
    added_at = models.DateTimeField()
    added_by = models.CharField(max_length=150)

    class Meta:
        db_table = "cthulhu_wanted_host"


class HostReportRecord(models.Model):
    """The last report of a managed host, so that a restart need not query every host."""

    minion_id = models.CharField(max_length=255, primary_key=True)
    report = models.JSONField()

    class Meta:
        db_table = "cthulhu_host_report"


class WantedClusterRecord(models.Model):
    """The desired state of a cluster whose daemons Calamari deploys."""

    fsid = models.CharField(max_length=36, primary_key=True)
    mons_made = models.IntegerField()
    """The number of mon names allocated so far; none is reused."""
    errands = models.JSONField(default=list)
    noted = models.JSONField(default=dict)
    mgr_module = models.JSONField(default=None, null=True)
    upgrade = models.JSONField(default=None, null=True)
    policy = JsonWithSecrets(default=dict)

    class Meta:
        db_table = "cthulhu_wanted_cluster"


class DeclarationRecord(models.Model):
    """One version of a cluster spec."""

    name = models.CharField(max_length=64)
    version = models.IntegerField()
    fsid = models.CharField(max_length=36)
    document = JsonTextWithSecrets()
    """JSON, as text: PostgreSQL would sort its members."""
    plan = models.JSONField()
    changed_at = models.DateTimeField()
    changed_by = models.CharField(max_length=150)

    class Meta:
        db_table = "cthulhu_declaration"
        constraints = [
            models.UniqueConstraint(fields=["name", "version"], name="one_declaration_a_version")
        ]


class WantedServiceRecord(models.Model):
    """The desired state of a service."""

    fsid = models.CharField(max_length=36)
    name = models.CharField(max_length=255)
    spec = JsonWithSecrets()
    """The service spec, in Ceph's format."""
    leaving = models.BooleanField()
    created_at = models.DateTimeField()
    changed_at = models.DateTimeField()
    changed_by = models.CharField(max_length=150)

    class Meta:
        db_table = "cthulhu_wanted_service"
        constraints = [
            models.UniqueConstraint(fields=["fsid", "name"], name="one_service_per_name")
        ]


class OsdRemovalRecord(models.Model):
    """An OSD that is being removed or replaced."""

    fsid = models.CharField(max_length=36)
    osd_id = models.IntegerField()
    uuid = models.CharField(max_length=36)
    host = models.CharField(max_length=255)
    disk = models.CharField(max_length=255)
    replace = models.BooleanField()
    zap = models.BooleanField()
    force = models.BooleanField()
    accepted_risks = models.JSONField(null=True)
    known_disks = models.JSONField()
    new_disk = models.CharField(max_length=255)
    new_identity = models.TextField(default="")
    layout = models.JSONField(null=True)
    device_class = models.CharField(max_length=64)
    service = models.CharField(max_length=255)
    started_at = models.DateTimeField()
    user = models.CharField(max_length=150)

    class Meta:
        db_table = "cthulhu_osd_removal"
        constraints = [
            models.UniqueConstraint(fields=["fsid", "osd_id"], name="one_removal_per_osd")
        ]


class RbdScheduleRecord(models.Model):
    """A snapshot schedule (`rbd_schedules.Schedule`)."""

    id = models.CharField(max_length=12, primary_key=True)
    fsid = models.CharField(max_length=36)
    pool_id = models.BigIntegerField()
    pool = models.TextField()
    namespace = models.TextField(null=True)
    image_id = models.TextField(null=True)
    image_name = models.TextField()
    interval = models.IntegerField()
    start = models.DateTimeField()
    keep = models.IntegerField()
    enabled = models.BooleanField()
    include_owned = models.BooleanField(db_default=True)
    created_by = models.CharField(max_length=150)
    done_until = models.DateTimeField()
    last_run = models.JSONField(null=True)

    class Meta:
        db_table = "cthulhu_rbd_schedule"


class QuotaSamplesRecord(models.Model):
    """Usage and its history, as zlib-compressed JSON (`usage.samples`)."""

    fsid = models.CharField(max_length=36)
    kind = models.CharField(max_length=16)
    data = models.BinaryField()

    class Meta:
        db_table = "cthulhu_quota_samples"
        constraints = [
            models.UniqueConstraint(fields=["fsid", "kind"], name="one_record_per_kind_of_quota")
        ]


class MirrorCopiesRecord(models.Model):
    """The copies of a cluster's mirrored images, as zlib-compressed JSON (`rbd.mirror_copies`)."""

    fsid = models.CharField(max_length=36, primary_key=True)
    data = models.BinaryField()

    class Meta:
        db_table = "cthulhu_mirror_copies"


class MovementRecord(models.Model):
    """A paced movement of data; `data` is its `movement.record.Record`."""

    id = models.CharField(max_length=36, primary_key=True)
    fsid = models.CharField(max_length=36)
    started_at = models.DateTimeField()
    data = models.JSONField()

    class Meta:
        db_table = "cthulhu_movement"


class WorkRecord(models.Model):
    """A reservation, rolling reboot, hold or pause; `data` is its `work.table.Stored`."""

    id = models.CharField(max_length=36, primary_key=True)
    kind = models.CharField(max_length=32)
    data = models.JSONField()

    class Meta:
        db_table = "cthulhu_maintenance"


class UpmapLedgerRecord(models.Model):
    """Which of a cluster's upmaps Calamari has made (`movement.model.ledger`)."""

    fsid = models.CharField(max_length=36, primary_key=True)
    data = models.BinaryField()

    class Meta:
        db_table = "cthulhu_upmap_ledger"


class AcceptanceRecord(models.Model):
    """An accepted finding of the checkup; `data` is its `Acceptance`."""

    fsid = models.CharField(max_length=36)
    finding = models.TextField()
    until = models.DateTimeField()
    data = models.JSONField()

    class Meta:
        db_table = "cthulhu_acceptance"


class PastStateRecord(models.Model):
    """A cluster's OSD map or configuration, or what has changed in it since the record before."""

    fsid = models.CharField(max_length=36)
    kind = models.CharField(max_length=16)
    when = models.DateTimeField()
    is_whole = models.BooleanField()
    size = models.IntegerField()
    """Of `data`, so that pruning need not read it."""
    data = models.BinaryField()

    class Meta:
        db_table = "cthulhu_past_state"
        indexes = [
            models.Index(fields=["fsid", "kind", "when"], name="past_state_when"),
            models.Index(fields=["fsid", "kind", "id"], name="past_state_in_order"),
        ]


class IncidentRecord(models.Model):
    """`data` is a `cthulhu.incidents.record.Incident`."""

    fsid = models.CharField(max_length=36, db_index=True)
    ended_at = models.DateTimeField(null=True)
    data = models.JSONField()

    class Meta:
        db_table = "cthulhu_incident"
        indexes = [models.Index(fields=["ended_at"], name="incident_by_end")]


class EvidenceRecord(models.Model):
    """The timeline, the graphs or one round of evidence of an incident, as compressed JSON."""

    incident = models.ForeignKey(IncidentRecord, models.CASCADE)
    name = models.CharField(max_length=32)
    data = models.BinaryField()

    class Meta:
        db_table = "cthulhu_evidence"


class LeaseRecord(models.Model):
    """One row: which cthulhu may use a PostgreSQL database. Times are the database's."""

    id = models.IntegerField(primary_key=True)
    term = models.BigIntegerField(unique=True)
    """Raised by each new holder. Unique, so that raising it waits for the old holder's writes."""
    holder = models.TextField()
    server = models.TextField()
    taken_at = models.DateTimeField()
    expires_at = models.DateTimeField()
    successor = models.TextField()
    """The server that a switchover has asked for; empty: none."""
    keys_of = models.TextField()
    """The server whose minion keys MinionKeyRecord copies; empty: that table is not valid."""

    class Meta:
        db_table = "cthulhu_lease"


class ManagementServerRecord(models.Model):
    """The active server or its standby."""

    name = models.CharField(max_length=255, primary_key=True)
    address = models.CharField(max_length=64)
    version = models.CharField(max_length=64)
    seen_at = models.DateTimeField(null=True)
    problem = models.TextField(default="")

    class Meta:
        db_table = "cthulhu_management_server"


class MinionKeyRecord(models.Model):
    """An accepted or rejected minion key, for the standby's salt-master."""

    id = models.CharField(max_length=255, primary_key=True)
    status = models.CharField(max_length=16)
    public_key = models.TextField()

    class Meta:
        db_table = "cthulhu_minion_key"


class ReportPartRecord(models.Model):
    """A `report.tally.Tally` or a `report.assessment.Assessment`, which is larger and changes rarely."""

    id = models.CharField(max_length=64, primary_key=True)
    """`<month>/<fsid>/<part>`. A serial number would be used up by each upsert on PostgreSQL."""
    month = models.CharField(max_length=7)
    fsid = models.CharField(max_length=36)
    part = models.CharField(max_length=16)
    data = models.JSONField()

    class Meta:
        db_table = "cthulhu_report_part"


class ReportActivityRecord(models.Model):
    """An incident, maintenance or drill; `data` is its `ReportActivity`."""

    fsid = models.CharField(max_length=36)
    month = models.CharField(max_length=7)
    """That of its start."""
    topic = models.CharField(max_length=16)
    name = models.TextField()
    started_at = models.DateTimeField()
    ended_at = models.DateTimeField(null=True)
    data = models.JSONField()

    class Meta:
        db_table = "cthulhu_report_activity"
        indexes = [
            models.Index(fields=["fsid", "month"], name="cthulhu_report_month"),
            models.Index(fields=["fsid", "ended_at"], name="report_activity_by_end"),
        ]
