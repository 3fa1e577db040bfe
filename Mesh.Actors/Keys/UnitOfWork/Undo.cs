namespace Mesh.Keys;

/// <summary>Undoes the changes of a call since a savepoint. It can run several times.</summary>
internal delegate void Undo();
