namespace Mesh.Gateway.Forwarding;

/// <summary>Builds the address of a request to an instance.</summary>
internal static class InstanceAddress
{
    private static readonly UriCreationOptions AsWritten = new() { DangerousDisablePathAndQueryCanonicalization = true };

    /// <summary>
    /// Joins the instance's scheme, host and port with a path and query, byte for byte: two slashes at the beginning are part of the
    /// path, and name no other host.
    /// </summary>
    internal static Uri Of(Uri instance, string pathAndQuery) =>
        new(string.Concat(instance.GetLeftPart(UriPartial.Authority), pathAndQuery), AsWritten);
}
