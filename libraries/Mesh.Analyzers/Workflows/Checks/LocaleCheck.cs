using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Mesh.Analyzers;

/// <summary>Finds code that uses the time zone or the culture of the machine.</summary>
/// <remarks>Formatted text is reported only where it identifies something: in the name of an operation, and in a key.</remarks>
internal sealed class LocaleCheck(Action<Finding> report)
{
    private const string NameZone = "Name the zone, as in TimeZoneInfo.FindSystemTimeZoneById, or use UTC";
    private const string GiveOffset = "Give the offset, as in new DateTimeOffset(time, TimeSpan.Zero), or use DateTimeOffset throughout";
    private const string UseInvariant = "Use CultureInfo.InvariantCulture";

    /// <summary>The round-trip formats, and custom formats that have only digits.</summary>
    private static readonly Regex NeutralFormat = new(@"\A([oOsuRr]|(?!.*(MMM|ddd))[yMdHhmsfT\-_:. ]{2,})\z");

    public void Check(MemberUse use)
    {
        if (FindZoneRemedy(use) is { } remedy)
        {
            var name = use.Member.Name == "op_Implicit" ? "The conversion of DateTime to DateTimeOffset" : use.DisplayName;
            report(new(WorkflowRules.MachineSetting, use.Operation, name, "time zone", remedy));
        }
        else if (FindCultureRemedy(use) is { } other)
        {
            report(new(WorkflowRules.MachineSetting, use.Operation, use.DisplayName, "culture", other));
        }

        FollowKind(use);
        if (use.Operation.Type?.SpecialType == SpecialType.System_String)
        {
            use.Result.CultureText ??= FormatsByCulture(use)
                ? use.Operation
                : use.Inputs.Select(input => input.CultureText).FirstOrDefault(text => text is not null);
        }
    }

    /// <summary>Checks the name of an operation, or a key.</summary>
    public void CheckName(Value name)
    {
        if (name.CultureText is { } text)
        {
            var what = $"The text of '{text.Syntax}'";
            report(new(WorkflowRules.MachineSetting, text, what, "culture", $"{UseInvariant} in a name or a key"));
        }
    }

    /// <summary>Records whether the result is a <c>DateTime</c> in UTC.</summary>
    public static void FollowKind(MemberUse use) =>
        use.Result.IsUtc |= use.Operation.Type?.SkipNullable().SpecialType == SpecialType.System_DateTime
            && GivesUtc(use);

    /// <summary>Whether a value gives another text in another culture.</summary>
    public static bool DependsOnCulture(IOperation? value, IOperation? format)
    {
        var type = value?.SkipConversions().Type?.SkipNullable();
        return IsFraction(type) || (IsDate(type) && !(format?.ConstantValue.Value is string text && NeutralFormat.IsMatch(text)));
    }

    private static bool IsFraction(ITypeSymbol? type) =>
        type?.SpecialType is SpecialType.System_Decimal or SpecialType.System_Double or SpecialType.System_Single;

    private static bool IsDate(ITypeSymbol? type) =>
        type?.GetFullName() is "System.DateTime" or "System.DateTimeOffset" or "System.DateOnly" or "System.TimeOnly";

    private static bool FormatsByCulture(MemberUse use) => use.Member.Name switch
    {
        _ when use.Takes("IFormatProvider") || use.Takes("CultureInfo") => false,
        "ToString" => DependsOnCulture(use.SubjectExpression, use.FindArgument("String")),
        "ToUpper" or "ToLower" => use.Type == "System.String",
        "ToShortDateString" or "ToLongDateString" or "ToShortTimeString" or "ToLongTimeString" => true,
        "Format" => use.Type == "System.String"
            && use.Operation.ChildOperations.OfType<IArgumentOperation>().Any(argument => DependsOnCulture(argument.Value, format: null)),
        _ => false,
    };

    private static string? FindZoneRemedy(MemberUse use) => (use.Type, use.Member.Name) switch
    {
        ("System.TimeZoneInfo", "Local") or ("System.TimeProvider", "LocalTimeZone") or ("System.DateTimeOffset", "LocalDateTime") =>
            NameZone,
        ("System.DateTime" or "System.DateTimeOffset", "ToLocalTime") => NameZone,
        ("System.DateTimeOffset", "op_Implicit" or ".ctor") when TakesOnlyLocalTime(use) => GiveOffset,
        ("System.TimeZoneInfo", "ConvertTimeToUtc") when TakesOnlyLocalTime(use) => NameZone,
        ("System.TimeZoneInfo", "ConvertTime" or "ConvertTimeBySystemTimeZoneId")
            when use.Parameters.Count == 2 && use.Takes("DateTime") && !IsUtc(use) =>
                "Convert a DateTimeOffset, or also name the source zone",
        ("System.DateTime", "ToUniversalTime") when !IsUtc(use) => "Use DateTime.SpecifyKind, or DateTimeOffset throughout",
        ("System.DateTimeOffset", "Parse" or "TryParse") when !use.Takes("DateTimeStyles") && !IsTextWithOffset(use.SubjectExpression) =>
            "Pass CultureInfo.InvariantCulture and DateTimeStyles.AssumeUniversal",
        _ => null,
    };

    private static string? FindCultureRemedy(MemberUse use) => (use.Type, use.Member.Name) switch
    {
        ("System.Globalization.CultureInfo", "CurrentCulture" or "CurrentUICulture" or "InstalledUICulture")
            or ("System.Globalization.RegionInfo", "CurrentRegion")
            or ("System.Globalization.NumberFormatInfo" or "System.Globalization.DateTimeFormatInfo", "CurrentInfo") =>
            $"{UseInvariant}, or name the culture",
        ("System.StringComparer" or "System.StringComparison", "CurrentCulture" or "CurrentCultureIgnoreCase") =>
            "Use an ordinal comparison",
        ("System.String", "Compare" or "CompareTo") when !use.Takes("StringComparison") && !use.Takes("CultureInfo") =>
            "Use string.CompareOrdinal",
        (_, "Parse" or "TryParse") when !use.Takes("IFormatProvider") && !IsTextWithOffset(use.SubjectExpression)
            && (IsFraction(use.Member.ContainingType) || IsDate(use.Member.ContainingType)) => UseInvariant,
        ("System.Convert", "ToDecimal" or "ToDouble" or "ToSingle" or "ToDateTime") when use.Parameters.Count == 1 && use.Takes("String") =>
            UseInvariant,
        _ => null,
    };

    private static bool IsTextWithOffset(IOperation? text) =>
        text?.ConstantValue.Value is string constant && Regex.IsMatch(constant, @"T.*(Z|[+-]\d\d:\d\d)\z");

    private static bool TakesOnlyLocalTime(MemberUse use) => use.Parameters.Count == 1 && use.Takes("DateTime") && !IsUtc(use);

    /// <summary>The kind of a stored value is unknown, so a name such as <c>DueUtc</c> is trusted.</summary>
    private static bool IsUtc(MemberUse use) => use.Subject?.IsUtc == true || HasUtcInName(use.SubjectExpression?.Syntax.ToString());

    private static bool HasUtcInName(string? name) => name is not null && Regex.IsMatch(name, @"Utc|UTC|\b_?utc");

    private static bool GivesUtc(MemberUse use)
    {
        if (use.FindArgument("DateTimeKind") is { } kind)
        {
            return kind.ConstantValue.Value is (int)DateTimeKind.Utc;
        }

        if (use.Member.Name is "ToUniversalTime" or "UnixEpoch"
            || (HasUtcInName(use.Member.Name) && use.Member.Name != "ConvertTimeFromUtc"))
        {
            return true;
        }

        return use.Type is "System.DateTime" or "System.Nullable" && IsUtc(use);
    }
}
