namespace Mesh.Capabilities;

/// <summary>Undoes the changes of a call since a savepoint. It can run several times.</summary>
/// <returns>Whether it has undone more than messages and events.</returns>
internal delegate bool Undo();
