namespace Mesh.Gateway.Http;

/// <summary>The response to a change that was made.</summary>
/// <param name="Stored"><c>agreed</c>: most nodes have it. <c>local</c>: this node has it and will send it to the others, but
/// most have not confirmed it in time.</param>
internal sealed record ChangeDocument(string Stored);
