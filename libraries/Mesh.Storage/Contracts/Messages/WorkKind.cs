namespace Mesh.Storage;

/// <summary>What a row of <c>mesh_message</c> is. The column <c>kind</c> has the name in lower case.</summary>
internal enum WorkKind
{
    /// <summary>A message, a delayed message or an event.</summary>
    Message,

    /// <summary>A job, or one run of a schedule. Its key is its ID.</summary>
    Job,

    /// <summary>A request to remove other rows of its key. It runs no method.</summary>
    Cancellation,
}

/// <summary>The values of the column <c>method</c> in a cancellation. A stored format.</summary>
internal static class CancellationMethods
{
    /// <summary>Removes the job whose ID is the key.</summary>
    public const string Job = "CancelJob";

    /// <summary>Removes the delayed message with the row's name. Without a name, the envelope has the ID of the row to remove.</summary>
    public const string Message = "CancelMessage";

    /// <summary>Removes the job and the delayed messages of a key that was deleted.</summary>
    public const string Key = "DeleteKey";
}
