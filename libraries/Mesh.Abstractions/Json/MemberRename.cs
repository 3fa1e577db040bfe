namespace Mesh.TypedServices;

/// <summary>An unknown member of JSON, and a missing member that could hold its value.</summary>
/// <param name="StoredName">The unknown member's name in JSON.</param>
/// <param name="StoredPath">The unknown member's location, such as <c>lines[].amount</c>.</param>
/// <param name="MissingPath">The missing member's location.</param>
internal sealed record MemberRename(string StoredName, string StoredPath, string MissingPath)
{
    /// <summary>Returns the problem and its remedies, as the end of an error message. Callers get 400 characters of a message.</summary>
    public string Describe() =>
        $"it has the unknown member '{StoredPath}', and lacks '{MissingPath}'. If the member was renamed, add "
        + $"[JsonPropertyName(\"{StoredName}\")] to it. To delete the old value on purpose, declare the old member with [JsonIgnore].";
}
