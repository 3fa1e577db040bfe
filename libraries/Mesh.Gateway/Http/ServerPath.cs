namespace Mesh.Gateway.Http;

/// <summary>Decodes a path as servers do before they route it.</summary>
internal static class ServerPath
{
    /// <summary>Decodes all valid UTF-8 escapes of a path except <c>%2F</c>; null if servers refuse the path.</summary>
    /// <param name="escaped">The path as it was sent, with a slash at its beginning.</param>
    internal static string? Decode(string escaped) =>
        !escaped.Contains('%') ? escaped
        : escaped.Contains("%00", StringComparison.Ordinal) ? null
        : PathString.FromUriComponent(escaped).Value;
}
