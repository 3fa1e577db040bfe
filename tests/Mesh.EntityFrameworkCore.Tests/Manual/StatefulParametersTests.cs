using System.Text.RegularExpressions;
using Mesh.Background;
using Mesh.EntityFrameworkCore.Tables;
using Mesh.Keys;

namespace Mesh.EntityFrameworkCore.Tests.Manual;

public sealed partial class StatefulParametersTests
{
    [Fact]
    public void ServicesGuide_ListOfStatefulParameters_MatchesTheBindings()
    {
        var bound = BuiltInFeatures.All.With(new DbContextFeature()).Bindings
            .Where(binding => binding.Needs.HasFlag(ServiceNeeds.KeyQueue))
            .Select(binding => binding.Type.Name.Split('`')[0])
            .Append("IAkkaJournal"); // of a package that this project does not reference

        var sentence = Definition().Match(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "services.md")));

        Assert.True(sentence.Success, $"docs/guides/services.md has no sentence that matches {Definition()}");
        Assert.Equal(bound.Order(), TypeName().Matches(sentence.Value).Select(match => match.Groups[1].Value).Order());
    }

    [GeneratedRegex(@"A service is \*stateful\* if it takes[^.]+")]
    private static partial Regex Definition();

    [GeneratedRegex(@"`(\w+)[^`]*`")]
    private static partial Regex TypeName();
}
