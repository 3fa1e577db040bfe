using System.Text.Json;

namespace Mesh.TypedServices;

/// <summary>
/// The names by which queries address a view: an application's value within a state type that Mesh defines, such as that of a workflow.
/// A stored format.
/// </summary>
internal static class QueryView
{
    /// <summary>The member of the state that holds the view.</summary>
    public const string Member = "view";

    /// <summary>Precedes the names of the view's indexed members.</summary>
    public const string Prefix = $"{Member}.";

    /// <summary>The indexed member that tells whether the state has a view.</summary>
    public const string PresenceMember = "hasView";

    public static QueryCondition IsPresent { get; } = new(PresenceMember, QueryOperators.Equal, JsonElement.Parse("true"));

    /// <summary>Returns the type of a contract's view; null if it has none.</summary>
    public static Type? FindType(Type contract) =>
        contract.GetInterfaces()
            .FirstOrDefault(part => part.IsDefined(typeof(DeclaresViewAttribute), inherit: false))?.GenericTypeArguments[0];
}

/// <summary>Marks an interface whose type argument is the view of the contracts that extend it.</summary>
[AttributeUsage(AttributeTargets.Interface)]
internal sealed class DeclaresViewAttribute : Attribute;
