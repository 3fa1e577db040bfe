namespace Mesh.Keys;

/// <summary>The receiver of a message is gone. The message is parked at once, because a retry could only reach another receiver.</summary>
internal sealed class UndeliverableException(string message) : Exception(message);
