namespace Mesh.Faults.Bank;

/// <summary>A transfer, as its caller saw it.</summary>
/// <param name="From">The account that paid.</param>
/// <param name="To">The account that was paid.</param>
/// <param name="Number">Its number among those of this pair; 0 if the account refused it, null if nobody knows.</param>
/// <param name="ToldAt">When its caller was told so.</param>
internal readonly record struct Payment(string From, string To, long? Number, long ToldAt = 0);
