namespace Mesh.Configuration;

/// <summary>The settings for joining or forming a cluster (<c>mesh.formation</c>).</summary>
/// <param name="Alone">Whether a node that is its own only seed forms a cluster immediately.</param>
/// <param name="SoleSeedWait">How long the only seed otherwise waits to hear from a previous cluster before it forms a new cluster.</param>
/// <param name="GiveUpAfter">
/// How long a node can take to become Up after it joins or forms a cluster. After this time, the node exits.
/// </param>
internal sealed record FormationOptions(bool Alone, TimeSpan SoleSeedWait, TimeSpan GiveUpAfter);
