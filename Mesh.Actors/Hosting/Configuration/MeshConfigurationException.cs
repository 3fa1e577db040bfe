using System.Collections.Immutable;

namespace Mesh;

/// <summary>The exception that is thrown when the configuration of a node is invalid. The message lists all errors.</summary>
public sealed class MeshConfigurationException(ImmutableArray<string> faults)
    : Exception(string.Join(Environment.NewLine, faults))
{
    /// <summary>The configuration errors. An error about a setting has the key, the actual value and the allowed values.</summary>
    public ImmutableArray<string> Faults { get; } = faults;
}
