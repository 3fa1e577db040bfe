namespace Mesh.Administration;

/// <summary>Whether a node can write to the store of its typed services.</summary>
/// <param name="IsLost">True if the store took nothing at the last check, or keeps it waiting; false for nodes without a store, too.</param>
/// <param name="TakesWrites">True if the node has a store that took something.</param>
internal sealed record StoreAnswer(bool IsLost, bool TakesWrites = false);
