using Mesh.Primitives;

namespace Mesh.Configuration;

/// <summary>A host and a port. Host names are compared as in DNS, which ignores letter case and a trailing dot.</summary>
/// <param name="Host">A host name or an IP address.</param>
/// <param name="Port">The port, from 1 to 65,535.</param>
public sealed record HostPort(string Host, int Port)
{
    /// <inheritdoc/>
    public bool Equals(HostPort? other) => other is not null && Port == other.Port && HostName.AreSame(Host, other.Host);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(HostName.Comparer.GetHashCode(Host), Port);

    /// <inheritdoc/>
    public override string ToString() => $"{Host}:{Port}";
}
