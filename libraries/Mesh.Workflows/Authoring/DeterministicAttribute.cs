namespace Mesh.Workflows;

/// <summary>
/// Tells the analyzer that a method, or a constructor parameter of a workflow, gives the same results in each replay. The workflow can
/// then use it outside a step.
/// </summary>
[AttributeUsage(AttributeTargets.Method | AttributeTargets.Parameter | AttributeTargets.Property | AttributeTargets.Field)]
public sealed class DeterministicAttribute : Attribute;
