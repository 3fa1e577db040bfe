using Xunit.Abstractions;
using Xunit.Sdk;

namespace Mesh.Tests.Support;

/// <summary>Puts a test or a class into the fast tier, which <c>dotnet test</c> runs, by giving it the trait <c>Category=Fast</c>.</summary>
/// <remarks>The slow tier is defined as all tests without this trait, so each test is in exactly one tier.</remarks>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
[TraitDiscoverer("Mesh.Tests.Support." + nameof(FastTraitDiscoverer), "Mesh.TestSupport")]
public sealed class FastAttribute : Attribute, ITraitAttribute;

/// <summary>Tells xunit which trait <see cref="FastAttribute"/> stands for.</summary>
public sealed class FastTraitDiscoverer : ITraitDiscoverer
{
    public IEnumerable<KeyValuePair<string, string>> GetTraits(IAttributeInfo traitAttribute) => [new("Category", "Fast")];
}
