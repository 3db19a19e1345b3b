/** The Cluster Information Base: Pacemaker's whole configuration, and its state. The XML attributes are in ../objects/cluster.ts. */
import type { XmlElement } from '../../xml/element.ts';
import type { CibObject, FromXml } from '../objects/tables.ts';
import type { AttributeSet } from './attributes.ts';
import type { Constraint } from './constraints.ts';
import type { Resource } from './resources.ts';

/** Attributes for Pacemaker itself (`dc-uuid`, `cib-last-written`, …) are in `extra`. */
export interface Cib extends CibObject<'cib'> {
  readonly configuration: Configuration;
  /** The cluster's state, unchanged. */
  readonly status?: XmlElement;
}

export interface Configuration extends CibObject<'configuration'> {
  /** `cluster_property_set`s of `crm_config`. */
  readonly crmConfig: readonly AttributeSet[];
  readonly nodes: readonly Node[];
  readonly resources: readonly Resource[];
  readonly constraints: readonly Constraint[];
  readonly fencingTopology: readonly FencingLevel[];
  readonly tags: readonly Tag[];
  readonly acls: readonly Acl[];
  readonly alerts: readonly Alert[];
  /** `meta_attributes` of `rsc_defaults`. */
  readonly rscDefaults: readonly AttributeSet[];
  /** `meta_attributes` of `op_defaults`. */
  readonly opDefaults: readonly AttributeSet[];
  /** Other content of the sections, by XML name (`crm_config`, …). An empty entry prints an empty section. */
  readonly sections?: Readonly<Record<string, FromXml>>;
}

/** A node in the CIB. Its id is Corosync's nodeid, or the name of a remote node. */
export interface Node extends CibObject<'node'> {
  /** Permanent node attributes, for example `standby`. */
  readonly instanceAttributes: readonly AttributeSet[];
  readonly utilization: readonly AttributeSet[];
}

/** A name for several objects of the CIB. */
export interface Tag extends CibObject<'tag'> {
  readonly refs: readonly ObjRef[];
}

/** `obj_ref`: the id of an object. */
export type ObjRef = CibObject<'obj-ref'>;

/** A level of the fencing topology: the devices for some nodes, comma-separated, and their position in the order. */
export type FencingLevel = CibObject<'fencing-level'>;

/** The default `cluster_property_set` of Pacemaker and its tools. */
export const BOOTSTRAP_SET = 'cib-bootstrap-options';

/** Access rights to the CIB. */
export type Acl = AclRole | AclTarget | AclGroup;

export interface AclRole extends CibObject<'acl-role'> {
  readonly permissions: readonly AclPermission[];
}

export type AclPermission = CibObject<'acl-permission'>;

/** `acl_target`: a user. Its name is `name`, or `id` if that is missing. */
export interface AclTarget extends CibObject<'acl-target'> {
  readonly roles: readonly AclRoleRef[];
}

/** `acl_group`: a group of the system. */
interface AclGroup extends CibObject<'acl-group'> {
  readonly roles: readonly AclRoleRef[];
}

/** The id of a role. */
export type AclRoleRef = CibObject<'acl-role-ref'>;

/** A script that Pacemaker calls for events. */
export interface Alert extends CibObject<'alert'> {
  readonly instanceAttributes: readonly AttributeSet[];
  readonly metaAttributes: readonly AttributeSet[];
  readonly select?: AlertSelect;
  readonly recipients: readonly Recipient[];
}

/** `select`: the events of the alert. */
export interface AlertSelect extends CibObject<'alert-select'> {
  readonly selected: readonly Selected[];
}

export interface Selected extends CibObject<'selected'> {
  readonly element: 'select_nodes' | 'select_fencing' | 'select_resources' | 'select_attributes';
  /** For `select_attributes`: these node attributes, or all if the list is empty. */
  readonly attributes: readonly SelectedAttribute[];
}

export type SelectedAttribute = CibObject<'selected-attribute'>;

export interface Recipient extends CibObject<'recipient'> {
  readonly instanceAttributes: readonly AttributeSet[];
  readonly metaAttributes: readonly AttributeSet[];
}
