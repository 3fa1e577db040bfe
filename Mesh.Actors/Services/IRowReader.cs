namespace Mesh.Services;

/// <summary>Answers the read-only calls of all keys of a service from their rows, whichever node owns the keys. Thread-safe.</summary>
/// <remarks>A call that the reader cannot answer is rejected as <see cref="Reason.Moved"/>, and then goes to the key's owner.</remarks>
internal interface IRowReader : IKeyHandler
{
    /// <summary>Returns why reads must go to their owners now, as a clause for an operator; null if rows can answer them.</summary>
    string? FindObstacle();
}
