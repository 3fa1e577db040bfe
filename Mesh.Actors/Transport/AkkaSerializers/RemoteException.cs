namespace Mesh.Serialization;

/// <summary>
/// Represents an exception from another node. Only the name of the original type is available, because a node never instantiates a type
/// that a message names.
/// </summary>
/// <param name="type">The name of the original exception type.</param>
/// <param name="message">The exception's message.</param>
/// <param name="remoteStackTrace">The stack trace on the other node, or an empty string if the stack trace was not sent.</param>
/// <param name="inner">The inner exception.</param>
public sealed class RemoteException(string type, string message, string remoteStackTrace, Exception? inner)
    : Exception(message, inner)
{
    /// <summary>The name of the exception's type on the other node.</summary>
    public string RemoteType { get; } = type;

    /// <summary>The stack trace on the other node, or an empty string if the stack trace was not sent.</summary>
    public string RemoteStackTrace { get; } = remoteStackTrace;

    /// <inheritdoc/>
    public override string ToString() => $"{RemoteType}: {Message}{Environment.NewLine}{RemoteStackTrace}";
}
