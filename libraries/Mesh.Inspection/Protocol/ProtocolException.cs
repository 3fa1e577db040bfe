namespace Mesh.Inspection.Protocol;

/// <summary>The exception that is thrown when a received or outgoing message violates the <c>pbm</c> protocol.</summary>
/// <remarks>The message is a sentence fragment. It starts in lowercase and has no final period.</remarks>
internal sealed class ProtocolException(string message, Exception? inner = null) : Exception(message, inner);
