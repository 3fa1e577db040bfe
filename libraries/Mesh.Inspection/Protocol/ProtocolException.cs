namespace Mesh.Inspection.Protocol;

/// <summary>Thrown when the other side breaks the protocol, or when a message to send would break it.</summary>
/// <remarks>The message is part of a sentence, in lower case and without a full stop.</remarks>
public sealed class ProtocolException(string message, Exception? inner = null) : Exception(message, inner);
