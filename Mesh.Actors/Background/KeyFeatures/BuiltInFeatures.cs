using Mesh.Keys;

namespace Mesh.Background;

/// <summary>The features that every node has. Other packages add their features to the node's builder.</summary>
internal static class BuiltInFeatures
{
    public static KeyFeatures All { get; } = new(
    [
        new CallFeature(),
        new OperationFeature(),
        new StateFeature(),
        new CollectionFeature(),
        new MessageFeature(),
        new EventFeature(),
        new ActorFeature(),
        new ReminderFeature(),
        new LiveFeature(),
        new TableFeature(),
    ]);
}
