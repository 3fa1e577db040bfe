namespace Mesh.Keys;

/// <summary>A type of <c>DbContext</c> that reports its connections to the <see cref="ConnectionLease"/>. A singleton for each type.</summary>
internal sealed record ObservedContext(Type Type);
