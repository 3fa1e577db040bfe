namespace Mesh.Faults.Carts;

/// <summary>Something that was added to a cart.</summary>
/// <param name="Cart">The cart.</param>
/// <param name="Number">What was added.</param>
/// <param name="IsAcknowledged">Whether its caller was answered.</param>
internal readonly record struct Addition(string Cart, int Number, bool IsAcknowledged);
