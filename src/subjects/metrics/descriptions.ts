/**
 * Metrics with their descriptions. Where ClusterLabs/ha_cluster_exporter has the same metric, its name and labels are used, so that its dashboards work.
 * The others are `relais_…`.
 */
export const metricHelp = {
  ha_cluster_pacemaker_nodes: 'The status of each node in the cluster; 1 means the node is in that status, 0 otherwise',
  ha_cluster_pacemaker_resources:
    'The status of each resource in the cluster; 1 means the resource is in that status, 0 otherwise',
  ha_cluster_pacemaker_stonith_enabled: 'Whether or not stonith is enabled',
  ha_cluster_corosync_quorate: 'Whether or not the cluster is quorate',
  ha_cluster_corosync_quorum_votes: 'Cluster quorum votes; one line per type',
  ha_cluster_corosync_ring_errors: 'The total number of faulty corosync rings',
  relais_verdict: 'How relais status judges the cluster: 0 green, 1 yellow, 2 red',
  relais_service_node: 'Which node has the address of a service; 1 for exactly one node where all is well',
  relais_page_up: 'Whether a visitor gets the page of a site at the address of its service',
  relais_page_duration_seconds: 'How long the page took',
  relais_visitor_requests: 'Requests of visitors that a node had in the last minute, by what became of them',
  relais_visitor_p90_seconds: 'Nine in ten answers of programs in the last minute came within this time',
  relais_certificate_not_after_timestamp_seconds:
    'When the certificate ends that a node shows to visitors of a site; days left: (x - time()) / 86400',
} as const;
