namespace Mesh.Services;

/// <summary>Ends the turn of a method that has returned after its activation was abandoned, so that the turn stores nothing.</summary>
internal sealed class MethodAbandonedException() : Exception("The method has returned after Mesh abandoned it. Its changes are discarded.");
