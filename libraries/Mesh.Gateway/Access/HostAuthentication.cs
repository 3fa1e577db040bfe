namespace Mesh.Gateway.Access;

/// <summary>A request feature that says when the application's authentication of the caller expires.</summary>
internal sealed record HostAuthentication(DateTimeOffset Expires);
