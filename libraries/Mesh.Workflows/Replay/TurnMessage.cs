using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Workflows;

/// <summary>A message or an event that a turn sends with its commit.</summary>
/// <param name="Stored">The message as the outbox stores it.</param>
/// <param name="Event">The event that the message carries, or null if the message calls a method.</param>
internal readonly record struct TurnMessage(OutgoingMessage Stored, TurnEvent? Event);

/// <summary>An event that a workflow publishes.</summary>
/// <param name="To">The topic and its key.</param>
/// <param name="Json">The serialized event.</param>
internal sealed record TurnEvent(TopicKey To, byte[] Json);
