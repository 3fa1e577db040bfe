namespace Mesh.Administration;

/// <summary>A kind of query: takes a <typeparamref name="TQuestion"/>, returns a <typeparamref name="TAnswer"/>.</summary>
/// <param name="Name">Its name on the wire. A kind whose meaning changes gets a new name, so that nodes of other
/// versions report it as unknown.</param>
/// <param name="Timeout">How long to wait for an answer.</param>
internal sealed record NodeQueryKind<TQuestion, TAnswer>(string Name, TimeSpan Timeout)
    where TAnswer : class;
