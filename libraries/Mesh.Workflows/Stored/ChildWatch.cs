using Mesh.Keys;

namespace Mesh.Workflows;

/// <summary>Identifies the operation of a parent that waits for a child. A stored format.</summary>
/// <remarks>
/// These members are added to the JSON of the parent's <see cref="ReplyAddress"/>. A start that release 1.3 has stored lacks them.
/// </remarks>
/// <param name="ParentId">The parent's <see cref="Instance.Id"/>.</param>
/// <param name="Operation">The name of the operation.</param>
internal sealed record ChildWatch(string? ParentId, string? Operation)
{
    /// <summary>The child's answer to a later round of a loop or to a later run, which blocks the parent.</summary>
    public const string DuplicateCode = "duplicate-child";

    /// <summary>The room in the answer to a child's start for the ID of its run.</summary>
    public const int MaxRunBytes = 128;

    /// <summary>
    /// The <see cref="Instance.Id"/> of the run that has confirmed the start. Null if the parent or the child ran on release 1.4 or earlier.
    /// </summary>
    public string? Run { get; init; }

    /// <summary>The parent's <c>service/key</c>. Release 1.4 does not send it.</summary>
    public string? Parent { get; init; }

    /// <summary>Whether the parent has replaced an earlier run, or can be deleted and started again by its callers.</summary>
    public bool IsRestart { get; init; }

    /// <summary>Returns the result with which a child confirms its start.</summary>
    public static byte[] WriteRun(string id) => RawJson.FromRecord(id).ToUtf8();

    public static string? ReadRun(RawJson? confirmation) => confirmation is { Text: ['"', ..] } ? confirmation.ToRecord<string>() : null;

    public bool IsSameOperation(ChildWatch other) => ParentId == other.ParentId && Operation == other.Operation;
}
