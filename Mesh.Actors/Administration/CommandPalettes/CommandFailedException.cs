namespace Mesh.Inspection;

/// <summary>The exception that a handler throws to fail a command. The client prints the message and exits with code 1.</summary>
/// <param name="message">The message for the user. It should name the invalid value and the expected value.</param>
public sealed class CommandFailedException(string message) : Exception(message)
{
    /// <summary>What the audit has instead of a message that quotes users' data; null for the message.</summary>
    internal string? Audited { get; init; }
}
